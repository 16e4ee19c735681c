// CommonJS, because Node and bundlers alike accept that a `require` in a `try` finds nothing.
try {
  module.exports = { library: require('express-session') };
} catch (error) {
  module.exports = { error };
}
