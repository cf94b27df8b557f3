import { expect, it } from 'vitest';
import { tempFiles } from '../../../inputs/tables/testing/temp-files.ts';
import { readPaymentFile } from './read.ts';

const fileWith = tempFiles();

it('asks for the format of unknown dates, and applies it to dates only', () => {
  const file = fileWith('date;amount;text\n02032027;12,50;99887766');

  expect(() => readPaymentFile(file, 'EUR')).toThrow(
    expect.objectContaining({ remedy: expect.stringContaining('--time-format') }),
  );
  expect(readPaymentFile(file, 'EUR', { timeFormat: 'DDMMYYYY' }).statement.transactions).toMatchObject([
    { date: '2027-03-02', text: expect.stringContaining('99887766') },
  ]);
});
