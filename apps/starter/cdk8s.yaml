language: typescript
app: npx --no-install cdk8s-patterns synth
