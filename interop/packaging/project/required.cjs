module.exports = require('@ml/cluster');
