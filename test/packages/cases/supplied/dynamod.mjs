import dynalite from 'dynalite';

dynalite({ createTableMs: 50 }).listen(4567);
