language: typescript
app: node -r ts-node/register main.ts
