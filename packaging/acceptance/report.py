"""The results of the steps, with hardware and rates."""
import enum
import textwrap
import time
import traceback
from typing import Callable, NamedTuple

from commands import Finding, say


class NotTried(Exception):
    """A step lacks something that it needs. The later steps can run."""


class Verdict(enum.Enum):
    PASSED = "passed"
    FAILED = "failed"
    NOT_TRIED = "not tried"


class Result(NamedTuple):
    verdict: Verdict
    detail: str


# A step returns a sentence on what it has shown.
Steps = dict[str, Callable[[], str]]


class Report:
    def __init__(self, seed: int) -> None:
        self.title = f"ScoutFS acceptance test of {time.strftime('%F %T %Z')}, seed {seed}"
        self.hardware: dict[str, list[str]] = {}
        self.rates: list[str] = []
        self.results: dict[str, Result] = {}
        self.remarks: list[str] = []

    def run(self, steps: Steps) -> None:
        """Stops at the first failure, since each step relies on those before it."""
        self.results = {name: Result(Verdict.NOT_TRIED, "the test has ended early") for name in steps}
        for name, step in steps.items():
            say(f"{name} ...")
            self.results[name] = Result(Verdict.NOT_TRIED, "a signal has stopped the test amid this step")
            try:
                result = Result(Verdict.PASSED, step())
            except NotTried as e:
                result = Result(Verdict.NOT_TRIED, str(e))
            except Exception as e:
                result = Result(Verdict.FAILED, str(e) if isinstance(e, Finding) else traceback.format_exc())
            self.results[name] = result
            say(f"{name}: {result.verdict.value}")
            if result.verdict is Verdict.FAILED:
                return

    def count(self, verdict: Verdict) -> int:
        return sum(result.verdict is verdict for result in self.results.values())

    def exit_code(self) -> int:
        return 1 if self.count(Verdict.FAILED) else 3 if self.count(Verdict.NOT_TRIED) else 0

    def text(self) -> str:
        steps = [f"{result.verdict.value:10} {name:14} " + result.detail.replace("\n", "\n" + 26 * " ") for name, result in self.results.items()]
        sections = {**{f"Host {name}": lines for name, lines in self.hardware.items()}, "Rates": self.rates, "Steps": steps, "What is left": self.remarks}
        parts = [title + "\n" + textwrap.indent("\n".join(lines), "  ") for title, lines in sections.items() if lines]
        return "\n\n".join([self.title, *parts, ", ".join(f"{self.count(verdict)} {verdict.value}" for verdict in Verdict)]) + "\n"
