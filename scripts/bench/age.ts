// This group plans the portal's forms, and only tests may import the portal. So it lives among them.
export { ageRows } from "../../test/job/age/measure.ts";
