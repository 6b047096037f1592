import { exec } from '../helpers/cluster';
import { CLIENT } from '../helpers/load';

/** Sends the request that it reads as JSON, and prints the response. It follows no redirect. */
const SEND = `
import http.client, json, sys
request = json.load(sys.stdin)
connection = http.client.HTTPConnection(request['service'], timeout=90)
connection.request(request['method'], request['path'], request['body'].encode() or None, request['headers'])
response = connection.getresponse()
print(json.dumps({'status': response.status, 'cookies': response.headers.get_all('set-cookie', []), 'text': response.read().decode()}))
`;

/** A client with cookies. Its requests reach a Service from a pod, with the headers that an ingress controller adds. */
export class Browser {
  public readonly headers: Record<string, string>;
  private readonly cookies = new Map<string, string>();

  constructor(private readonly service: string, host: string) {
    this.headers = { 'host': host, 'origin': `https://${host}`, 'x-forwarded-proto': 'https' };
  }

  public get(path: string): Promise<string> {
    return this.send('GET', path);
  }

  public async json(method: string, path: string, value?: object): Promise<any> {
    return JSON.parse(await this.send(method, path, JSON.stringify(value), 'application/json'));
  }

  public submit(path: string, fields: Record<string, string>): Promise<string> {
    return this.send('POST', path, new URLSearchParams(fields).toString(), 'application/x-www-form-urlencoded');
  }

  /** Uploads a text file as the field `file` of a form. */
  public async upload(path: string, content: string): Promise<any> {
    const lines = ['--part', 'Content-Disposition: form-data; name="file"; filename="note.txt"', 'Content-Type: text/plain', '', content, '--part--', ''];
    return JSON.parse(await this.send('POST', path, lines.join('\r\n'), 'multipart/form-data; boundary=part'));
  }

  /** A request with the cookies of the session, as JSON. */
  public request(method: string, path: string, body = '', type = 'text/plain'): string {
    const headers = { ...this.headers, 'content-type': type, 'cookie': [...this.cookies.values()].join('; ') };
    return JSON.stringify({ service: this.service, method, path, body, headers });
  }

  /** Returns the body of the response. A status from 400 is an error. */
  public async send(method: string, path: string, body = '', type = 'text/plain'): Promise<string> {
    const input = this.request(method, path, body, type);
    const { status, cookies, text } = JSON.parse(await exec(CLIENT, ['python3', '-c', SEND], { input, seconds: 120 }));
    if (status >= 400) throw new Error(`${method} ${path}: status ${status}: ${text.slice(0, 1000)}`);
    for (const cookie of cookies) this.cookies.set(cookie.split('=')[0], cookie.split(';')[0]);
    return text;
  }
}

/** The value of a form's field in a page. */
export function fieldOf(page: string, name: string): string {
  const value = new RegExp(`name="${name}" value="([^"]+)"`).exec(page)?.[1];
  if (!value) throw new Error(`no field ${name} in the page: ${page.slice(0, 1000)}`);
  return value;
}
