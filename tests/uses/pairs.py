# SPDX-License-Identifier: Apache-2.0
"""A covering array: uses with many options each, until every two options that apply to one system
and command have run together, or squall has refused them together.

Each option has its first value that squall accepts. The other values are left to the draws."""
import random

from drawing import applicable, draw_bare, with_accepted
from options import options
from refusals import suspects_in
from relations import run_once

BARE_USES = 200
SHORTENING = ("--length", "--rate")
FOR_ANY_KIND = ("lab/initial_election",)


def class_of(use):
    """squall accepts the same options alone for all uses of a class."""
    return use.system.family, use.command, "nodes" in (use.system.kind() or {}).get("fixed", ())


def takes_most_options(system):
    lacks_something = (system.has("KIND", "no_client") or "WIRE" in system.words
                       or system.has("DESIGN", "no_disk"))
    return system.is_correct and not system.has_scenario and not lacks_something


def as_carrier(use):
    return run_once(use.changed(shipped=FOR_ANY_KIND + use.shipped[:1] if use.shipped else ()))


class Pairs:
    def __init__(self, seed):
        self.dice = random.Random(seed)
        bare = (draw_bare(self.dice) for _ in range(BARE_USES))
        self.offers = [(as_carrier(use), class_of(use), applicable(use)) for use in bare
                       if takes_most_options(use.system)]
        self.settled = {name: {name} for name in options()}
        self.met, self.refused = 0, []

    def partners(self, values):
        """For each of these options, the others that it has yet to meet."""
        return {name: others for name in values if (others := values.keys() - self.settled[name])}

    def settle(self, one, others):
        for other in others:
            self.settled[one].add(other)
            self.settled[other].add(one)

    def drop_if_refused_alone(self, use, name, value, folder):
        if with_accepted(use, {name: value}, folder)[0].options:
            return False
        same = class_of(use)
        for _, its_class, values in self.offers:
            if its_class == same and value in values.get(name, ()):
                values[name].remove(value)
                if not values[name]:
                    del values[name]
        return True

    def ever_fewer(self, first, dense, folder):
        """The command line may refuse what `validate` has accepted. The first pair alone would
        take a run for each pair. So the usual suspects go first, and then half of the others."""
        yield dense
        suspects = suspects_in(dense) - first.options.keys()
        if suspects:
            dense = with_accepted(first, {name: value for name, value in dense.options.items()
                                          if name not in suspects}, folder)[0]
            yield dense
        others = sorted(dense.options.keys() - first.options.keys())
        while len(others) > 1:
            others = self.dice.sample(others, len(others) // 2)
            yield with_accepted(first, {name: dense.options[name] for name in others}, folder)[0]
        yield first

    def meet_more(self, use, values, try_use, folder):
        partners = self.partners(values)
        names = sorted(partners, key=lambda name: (-len(partners[name]), self.dice.random()))
        pair = (names[0], self.dice.choice(sorted(partners[names[0]])))
        wanted = {name: values[name][0] for name in (*pair, *names, *SHORTENING) if name in values}
        if any(self.drop_if_refused_alone(use, name, wanted[name], folder) for name in pair):
            return
        first, _ = with_accepted(use, {name: wanted[name] for name in pair}, folder)
        if len(first.options) == len(pair):
            dense, _ = with_accepted(first, wanted, folder)
            for name in wanted.keys() - dense.options.keys():
                self.drop_if_refused_alone(use, name, wanted[name], folder)
            for tried in self.ever_fewer(first, dense, folder):
                if try_use(tried, folder):
                    for name in tried.options:
                        self.met += len(tried.options.keys() - self.settled[name])
                        self.settle(name, tried.options)
                    return
            # If the survey asks a question about this system, each further pair would be refused.
            if not try_use(use, folder):
                values.clear()
                return
        self.refused.append(pair)
        self.settle(pair[0], pair[1:])

    def meet_all(self, try_use, folder):
        """`try_use` returns whether the use has run."""
        while True:
            unmet = [sum(map(len, self.partners(values).values())) for *_, values in self.offers]
            self.offers = [offer for offer, count in zip(self.offers, unmet) if count]
            if not self.offers:
                return
            use, _, values = self.offers[[count for count in unmet if count].index(max(unmet))]
            settled = self.met, len(self.refused)
            while settled == (self.met, len(self.refused)) and self.partners(values):
                self.meet_more(use, values, try_use, folder)
