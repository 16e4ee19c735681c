packages:
  - packages/*
  - apps/*
  - interop
  - bench
  - tools
  - examples/*
  # Next.js is large, so that example has a lockfile of its own.
  - "!examples/nextjs"
catalog:
  "@types/node": ^26.6.13
  fast-check: 5.0.1
  protobufjs: 8.8.1
  typescript: 7.1.2
  vitest: 5.1.2
  zod: ^4.7.4
onlyBuiltDependencies: []
ignoredBuiltDependencies:
  - dtrace-provider
  - esbuild
  - protobufjs
managePackageManagerVersions: false
# @ml/runtime has @ml/config and @ml/wire as optional peers, for its deprecated entry points.
ignoreWorkspaceCycles: true
overrides:
  # Keyv's tests for stores bring these, but do not use them. sqlite3 would be compiled.
  "@keyv/test-suite>sqlite3": "-"
  "@keyv/test-suite>@vitest/coverage-v8": "-"
