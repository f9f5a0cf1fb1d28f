"""The benchmark workloads as a student would write them in SimPy and NetworkX: a process per node, an event per message.

usage: with_simpy.py average|rumor|agree NODES [RUNS]
"""
import random
import statistics
import sys

import networkx
import simpy

DEGREE, TOLERANCE, F, ROUNDS = 20, 1e-6, 3, 3
sent = 0


def neighbours(n):
    graph = networkx.fast_gnp_random_graph(n, DEGREE / n, seed=random.getrandbits(32))
    return [list(graph[i]) for i in range(n)]


def send(env, delay, handler, *args):
    global sent
    sent += 1
    env.timeout(delay).callbacks.append(lambda _: handler(*args))


def average(n):
    env, near, values = simpy.Environment(), neighbours(n), [random.random() for _ in range(n)]

    def reply(to, change):
        values[to] -= change

    def offer(to, sender, value):
        change = (value - values[to]) / 2
        values[to] += change
        send(env, 0, reply, sender, change)

    def node(i):
        while True:
            wait = random.random()
            yield env.timeout(wait)
            send(env, 0, offer, random.choice(near[i]), i, values[i])
            yield env.timeout(1 - wait)

    first, mean, allowed = statistics.pvariance(values), sum(values) / n, TOLERANCE * (max(values) - min(values))
    for i in range(n):
        env.process(node(i))
    # Murmuration's stopping rule: after a cycle, every estimate is within the tolerance of the mean.
    while max(abs(value - mean) for value in values) > allowed:
        env.run(env.now + 1)
    # Its nodes take two more cycles to learn that they can stop.
    env.run(env.now + 2)
    return (statistics.pvariance(values) / first) ** (1 / env.now)


def rumor(n):
    env, near, known = simpy.Environment(), neighbours(n), set()

    def node(i):
        yield env.timeout(1 - env.now % 1)
        while True:
            send(env, 0.5, hear, random.choice(near[i]))
            yield env.timeout(1)

    def hear(i):
        if i not in known:
            known.add(i)
            env.process(node(i))

    hear(0)
    while len(known) < n:
        env.step()
    return int(env.now)


def agree(n):
    env, values = simpy.Environment(), [[random.random()] for _ in range(n)]
    inbox = [[[] for _ in range(ROUNDS + 1)] for _ in range(n)]

    def broadcast(i):
        for to in range(n):
            if to != i:
                send(env, random.uniform(1, 21), receive, to, len(values[i]) - 1, values[i][-1])

    def receive(i, number, value):
        inbox[i][number].append(value)
        while len(values[i]) <= ROUNDS and len(heard := inbox[i][len(values[i]) - 1]) >= n - F - 1:
            values[i].append((values[i][-1] + sum(heard[: n - F - 1])) / (n - F))
            if len(values[i]) <= ROUNDS:
                broadcast(i)

    for i in range(n):
        broadcast(i)
    env.run()
    return max(v[1] for v in values) - min(v[1] for v in values)


random.seed(1)
work = {'average': average, 'rumor': rumor, 'agree': agree}[sys.argv[1]]
print(statistics.mean(work(int(sys.argv[2])) for _ in range(int((sys.argv[3:] or [1])[0]))))
print(sent)
