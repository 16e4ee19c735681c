const { readFile } = require('node:fs/promises');
const express = require('express');
const multer = require('multer');

const upload = multer({ dest: 'uploads/' });
const app = express();
app.post('/', upload.single('file'), async (req, res) => {
  res.json({ name: req.file.originalname, text: await readFile(req.file.path, 'utf8') });
});
app.listen(process.env.PORT);
