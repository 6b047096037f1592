import { randomBytes } from 'crypto';
import { FileHandle, open, unlink } from 'fs/promises';
import { tmpdir } from 'os';
import { join } from 'path';

const BUFFER_BYTES = 256 * 1024;

/** Reads all chunks into a temporary file without a name. `use` can then read them any number of times. */
export async function withSpool(
  chunks: AsyncIterable<Buffer>, use: (content: () => AsyncIterable<Buffer>) => Promise<void>,
): Promise<void> {
  const path = join(tmpdir(), `cdk8s-patterns-${randomBytes(8).toString('hex')}.sql`);
  const file = await open(path, 'wx+', 0o600);
  try {
    await unlink(path);
    for await (const chunk of chunks) {
      await file.appendFile(chunk);
    }
    await use(() => contentOf(file));
  } finally {
    await file.close();
  }
}

async function* contentOf(file: FileHandle): AsyncGenerator<Buffer> {
  for (let position = 0; ;) {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(BUFFER_BYTES), 0, BUFFER_BYTES, position);
    if (bytesRead === 0) {
      return;
    }
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}
