// These groups share their chain with a test of the keeper. So they live among the tests.
export { monthRows, yearsRows } from "../../test/job/fullSize/measure.ts";
