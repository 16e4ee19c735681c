// Stands in for the optional peers in tsconfig.build.json: they depend on this package, so they are built after it.
export {};
