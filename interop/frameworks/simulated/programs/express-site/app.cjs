require('dotenv').config({ path: 'settings.env', quiet: true });
const path = require('node:path');
const express = require('express');

const app = express();
app.set('view engine', 'ejs');
app.use(express.static(path.join(__dirname, 'public')));
app.get('/', (_req, res) => res.render('index', { title: process.env.TITLE }));
app.get('/download', (_req, res) => res.download('public/robots.txt'));
app.listen(process.env.PORT);
