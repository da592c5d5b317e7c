export { until } from "../server/base/until.ts";
