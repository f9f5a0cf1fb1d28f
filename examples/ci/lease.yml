# A GitHub Actions workflow for the lease in docs/tutorial/first-protocol.md. Copy it to .github/workflows/.
# Commit Murmuration's tarball along with package.json and the lock file, so that `npm ci` can find it.
#
# The workflow runs your tests on every push, and tries 20,000 new seeds every night. If the nightly job fails,
# download its artifact. The shrunk.yaml in it is your next regression test.
name: lease
on:
  push:
  pull_request:
  schedule: [{ cron: '0 3 * * *' }]
jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - run: npx mocha --timeout 60000 test/lease/lease.test.mjs
      - if: github.event_name == 'schedule'
        run: >
          npx --no-install murmuration sim --config lease.yaml --swarm
          --runs 20000 --seed ${{ github.run_number }}00000 --out runs/nightly
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: failure, path: runs/nightly }
