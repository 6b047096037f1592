language: typescript
# swc strips the types without checking them: the build, the tests and the editor check.
app: node -r ts-node/register apps/main.ts
