import { development, preview, production } from './news';
import { PLATFORM, teamApp } from './platform';
import { reports } from './sales';

// in a company, each of these Apps has its own repository
const news = teamApp('news', PLATFORM);
development(news);
production(news, PLATFORM);
if (process.env.PULL_REQUEST) {
  preview(news, process.env.PULL_REQUEST);
}
news.synth();

const sales = teamApp('sales', PLATFORM);
reports(sales);
sales.synth();
