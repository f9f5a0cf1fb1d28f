version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: monthly }
    groups:
      libraries:
        patterns: ['*']
        # Updates of these change results: one at a time.
        exclude-patterns: [typescript, oxlint*, esbuild]
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
