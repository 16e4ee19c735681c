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
  "@types/node": ^20.19.0
  fast-check: 4.10.2
  protobufjs: 8.8.1
  typescript: 7.0.2
  vitest: 4.1.12
  zod: ^4.6.7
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
