import express from 'express';
import session from 'express-session';

const app = express();
app.use(session({ secret: 'not a secret', resave: false, saveUninitialized: true }));
app.get('/', (req, res) => {
  req.session.views = (req.session.views ?? 0) + 1;
  res.json({ views: req.session.views });
});
app.listen(process.env.PORT);
