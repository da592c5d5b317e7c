import SerializerSelector, { type Serializer, type SerializerFactory } from "@fastify/fast-json-stringify-compiler";

/**
 * Fastify's own serializers, each compiled when its first answer is sent. Compiling those of all routes and statuses
 * would take most of the API's start.
 */
export const lateSerializers: SerializerFactory = (schemas, options) => {
  const compile = SerializerSelector()(schemas, options);
  return (route) => {
    let serialize: Serializer | undefined;
    return (answer) => (serialize ??= compile(route))(answer);
  };
};
