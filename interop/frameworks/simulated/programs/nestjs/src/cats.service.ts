import { Injectable, NotFoundException } from '@nestjs/common';
import { ConfigService } from '@nestjs/config';

export interface Cat {
  name: string;
}

@Injectable()
export class CatsService {
  private readonly cats: Cat[] = [];

  constructor(private readonly config: ConfigService) {}

  create(cat: Cat) {
    return { id: this.cats.push(cat) - 1, shelter: this.config.get('SHELTER', 'none') };
  }

  findOne(id: number): Cat {
    if (id >= this.cats.length) throw new NotFoundException();
    return this.cats[id];
  }
}
