// The folder that has node_modules, above the copy that a test builds.
const [root] = import.meta.dirname.split(/\/(?:scratch|programs)\/(?!.*\/(?:scratch|programs)\/)/);

export default { output: 'standalone', outputFileTracingRoot: root, turbopack: { root } };
