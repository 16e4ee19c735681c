import { Body, Controller, Get, Param, Post } from '@nestjs/common';
import { IsString } from 'class-validator';
import { Cat, CatsService } from './cats.service';

class CreateCatDto {
  @IsString()
  name!: string;
}

@Controller('cats')
export class CatsController {
  constructor(private readonly cats: CatsService) {}

  @Post()
  create(@Body() dto: CreateCatDto) {
    return this.cats.create(dto);
  }

  @Get(':id')
  findOne(@Param('id') id: number): Cat & { type: string } {
    return { ...this.first(id), type: typeof id };
  }

  @Get('first/:id')
  first(@Param('id') id: number): Cat {
    return this.cats.findOne(id);
  }
}
