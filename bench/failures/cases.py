"""The cases. Each breaks something; Trial.finish then asserts that the healthy hosts go on while whatever the case has not repaired is still broken."""
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Callable, NamedTuple

from cluster import DEFAULT, SHORT, Timeouts
from commands import Failure
from host import Host
from trial import Trial

# The longest stall that is promised, in seconds.
DEATH = {DEFAULT: 8, SHORT: 4}
LEADER_PAUSE = {DEFAULT: 12, SHORT: 4}
MEMBER_PAUSE = {DEFAULT: 25, SHORT: 4}
HALF_BROKEN = {DEFAULT: 45}
# The stall is as long as the outage.
OUTAGE: dict[Timeouts, int] = {}

# A host whose link is down for longer may be taken for dead.
LINK_SECONDS = 5.5

TCP = "meta l4proto tcp"
UDP = "meta l4proto udp"
LARGE = "meta length > 600"


class Case(NamedTuple):
    run: Callable
    bounds: dict[Timeouts, int]


CASES: dict[str, Case] = {}


def case(bounds):
    def enter(function):
        CASES[function.__name__.replace("_", "-")] = Case(function, bounds)
        return function

    return enter


def until_fenced(trial, host, fault):
    """A lasting fault of a host that holds a lock which another host wants."""
    trial.blame(host)
    fault(host)
    trial.want_lock_of(host)
    trial.await_fence()


def outage(trial, seconds, network=False, devices="work"):
    """A fault of all hosts, after which all go on."""
    trial.errors_expected = devices == "fail"
    if network:
        trial.switch.drop()
    for host in trial.hosts:
        host.set_devices(devices)
    trial.hold(seconds)
    trial.repair()


def require_same_leader(trial):
    if trial.elections():
        raise Failure(f"the leader was healthy, but there were {trial.elections()} elections")


# --- power and frozen daemons ---

@case(DEATH)
def leader_loses_power(trial):
    until_fenced(trial, trial.leader, trial.power_off)


@case(DEATH)
def member_loses_power(trial):
    until_fenced(trial, trial.member, trial.power_off)


@case(OUTAGE)
def leader_freezes_briefly(trial):
    trial.leader.freeze()
    trial.hold(trial.timeouts.heartbeat / 2)
    trial.repair()


@case(HALF_BROKEN)
def leader_freezes(trial):
    until_fenced(trial, trial.leader, lambda host: host.freeze())


@case(HALF_BROKEN)
def member_freezes(trial):
    until_fenced(trial, trial.member, lambda host: host.freeze())


# --- devices ---

@case(HALF_BROKEN)
def leader_devices_hang(trial):
    until_fenced(trial, trial.leader, lambda host: host.set_devices("hang"))


@case(HALF_BROKEN)
def leader_devices_fail(trial):
    until_fenced(trial, trial.leader, lambda host: host.set_devices("fail"))


@case(HALF_BROKEN)
def member_devices_hang(trial):
    until_fenced(trial, trial.member, lambda host: host.set_devices("hang"))


@case(HALF_BROKEN)
def member_devices_fail(trial):
    until_fenced(trial, trial.member, lambda host: host.set_devices("fail"))


@case(HALF_BROKEN)
def leader_data_device_hangs(trial):
    until_fenced(trial, trial.leader, lambda host: host.set_devices("hang", ["data"]))


@case(HALF_BROKEN)
def member_data_device_hangs(trial):
    until_fenced(trial, trial.member, lambda host: host.set_devices("hang", ["data"]))


@case(OUTAGE)
def all_devices_hang(trial):
    outage(trial, 2 * trial.timeouts.device + 2, devices="hang")


@case(OUTAGE)
def all_devices_fail(trial):
    outage(trial, trial.timeouts.heartbeat + 5, devices="fail")


# --- the network of the leader ---

@case(HALF_BROKEN)
def leader_is_cut_off(trial):
    until_fenced(trial, trial.leader, trial.switch.isolate)


@case(HALF_BROKEN)
def leader_cannot_send(trial):
    until_fenced(trial, trial.leader, lambda host: trial.switch.drop(sender=host))


@case(HALF_BROKEN)
def leader_cannot_receive(trial):
    until_fenced(trial, trial.leader, lambda host: trial.switch.drop(receiver=host))


@case(HALF_BROKEN)
def leader_has_no_udp(trial):
    trial.blame(trial.leader)
    trial.switch.isolate(trial.leader, UDP)
    trial.hold(4 * trial.timeouts.heartbeat)


@case(HALF_BROKEN)
def leader_has_no_tcp(trial):
    until_fenced(trial, trial.leader, lambda host: trial.switch.isolate(host, TCP))


@case(HALF_BROKEN)
def leader_loses_large_packets(trial):
    until_fenced(trial, trial.leader, lambda host: trial.switch.isolate(host, LARGE))


@case(HALF_BROKEN)
def leader_and_member_are_apart(trial):
    """Either may be fenced. The other must go on."""
    trial.blame(trial.leader, trial.member)
    trial.switch.drop(sender=trial.leader, receiver=trial.member)
    trial.switch.drop(sender=trial.member, receiver=trial.leader)
    trial.want_lock_of(trial.member)
    trial.await_progress(trial.hosts)


# --- the network of a member ---

@case(HALF_BROKEN)
def member_receives_no_udp(trial):
    trial.switch.drop(UDP, receiver=trial.member)
    trial.hold(3 * trial.timeouts.heartbeat)
    require_same_leader(trial)


@case(HALF_BROKEN)
def member_receives_nothing(trial):
    until_fenced(trial, trial.member, lambda host: trial.switch.drop(receiver=host))
    require_same_leader(trial)


@case(HALF_BROKEN)
def member_loses_large_packets(trial):
    until_fenced(trial, trial.member, lambda host: trial.switch.isolate(host, LARGE))


@case(HALF_BROKEN)
def member_is_cut_off(trial):
    until_fenced(trial, trial.member, trial.switch.isolate)
    require_same_leader(trial)


@case(HALF_BROKEN)
def idle_member_returns(trial):
    """It holds no other host up, so it has longer than fence_silence_timeout_ms to return."""
    trial.make_idle(trial.member)
    trial.blame(trial.member, fence=False)
    trial.switch.isolate(trial.member)
    trial.hold(1.5 * trial.timeouts.silence)
    trial.await_progress(trial.healthy())
    trial.repair()
    trial.writers.append(trial.writer(trial.member, trial.member.directory))
    trial.await_progress(trial.hosts)
    trial.hold(trial.timeouts.heartbeat)
    require_same_leader(trial)


@case(HALF_BROKEN)
def member_link_flaps(trial):
    trial.blame(trial.member)
    for _ in range(8):
        trial.switch.isolate(trial.member)
        trial.hold(4)
        trial.switch.repair()
        trial.hold(3)


# --- a host without a slot ---

@case(DEATH)
def client_loses_power(trial: Trial) -> None:
    until_fenced(trial, trial.client, trial.power_off)


@case(HALF_BROKEN)
def client_is_cut_off(trial: Trial) -> None:
    until_fenced(trial, trial.client, trial.switch.isolate)
    require_same_leader(trial)


@case(HALF_BROKEN)
def client_devices_hang(trial: Trial) -> None:
    until_fenced(trial, trial.client, hang)


# --- faults that end just before their timeout ---

def hang(host: Host) -> None:
    host.set_devices("hang")


def back_in_time(trial: Trial, host: Host, fault: Callable[[Host], None], timeout: float) -> None:
    """A host holds a lock which another host wants. Nobody may be fenced, and the leader stays."""
    trial.blame(host, fence=False)
    fault(host)
    trial.want_lock_of(host)
    trial.hold(trial.began + timeout - trial.timeouts.margin - time.monotonic())
    trial.repair()
    trial.await_progress(trial.hosts)
    require_same_leader(trial)


@case(DEATH)
def leader_is_back_in_time(trial: Trial) -> None:
    back_in_time(trial, trial.leader, trial.switch.isolate, min(LINK_SECONDS, trial.timeouts.heartbeat))


@case(DEATH)
def member_is_back_in_time(trial: Trial) -> None:
    back_in_time(trial, trial.member, trial.switch.isolate, min(LINK_SECONDS, trial.timeouts.silence))


@case(DEATH)
def client_is_back_in_time(trial: Trial) -> None:
    back_in_time(trial, trial.client, trial.switch.isolate, min(LINK_SECONDS, trial.timeouts.silence))


@case(LEADER_PAUSE)
def leader_daemon_is_back_in_time(trial: Trial) -> None:
    back_in_time(trial, trial.leader, Host.freeze, trial.timeouts.heartbeat)


@case(MEMBER_PAUSE)
def member_daemon_is_back_in_time(trial: Trial) -> None:
    back_in_time(trial, trial.member, Host.freeze, trial.timeouts.silence)


@case(HALF_BROKEN)
def leader_devices_are_back_in_time(trial: Trial) -> None:
    back_in_time(trial, trial.leader, hang, trial.timeouts.device)


@case(HALF_BROKEN)
def client_devices_are_back_in_time(trial: Trial) -> None:
    back_in_time(trial, trial.client, hang, trial.timeouts.device)


# --- the whole network ---

@case(HALF_BROKEN)
def network_loses_5_percent(trial):
    trial.switch.drop("numgen random mod 100 < 5")
    trial.hold(3 * trial.timeouts.heartbeat)


@case(OUTAGE)
def network_is_away_3_s(trial):
    outage(trial, 3, network=True)


@case(OUTAGE)
def network_is_away_35_s(trial):
    outage(trial, 35, network=True)


@case(OUTAGE)
def network_is_away_55_s(trial):
    """Longer than a connection takes to break (24 s) and a mount has to reconnect (20 s)."""
    outage(trial, 55, network=True)


@case(OUTAGE)
def network_and_devices_are_away(trial):
    """As when iSCSI shares the switch. The members must still be able to elect a leader afterwards."""
    outage(trial, trial.timeouts.heartbeat + 5, network=True, devices="fail")
    trial.await_progress(trial.hosts)
    trial.find_roles()
    trial.broken = trial.may_fence = [trial.leader]
    trial.power_off(trial.leader)
    trial.await_fence()


# --- new daemons ---

@case(OUTAGE)
def daemons_restart_in_turn(trial):
    for host in trial.hosts:
        host.run(host.scoutfs, "restart", host.mountpoint)


@case(OUTAGE)
def daemons_restart_at_once(trial):
    with ThreadPoolExecutor(len(trial.hosts)) as threads:
        list(threads.map(lambda host: host.run(host.scoutfs, "restart", host.mountpoint), trial.hosts))


# --- scoutfs status ---

def status_while_devices_hang(trial, broken, asked, expected):
    """The status of a host ends, reports a problem, and names the expected text. The device timeout is raised so that the fault lasts until then."""
    def reports():
        status = asked.attempt(asked.scoutfs, "status")
        if status.returncode and expected(status.stdout):
            return True
        time.sleep(2)
        return False

    for host in trial.hosts:
        host.set_option("device_timeout_ms", 600_000)
    broken.set_devices("hang")
    trial.writers.append(trial.writer(trial.other, broken.directory))
    trial.wait_until(reports, f"the status of {asked} to report that the devices of {broken} hang")
    trial.repair()
    trial.await_progress(trial.hosts)
    for host in trial.hosts:
        host.set_option("device_timeout_ms", trial.timeouts.device * 1000)


@case(OUTAGE)
def status_ends_while_devices_hang(trial):
    status_while_devices_hang(trial, trial.member, trial.member, lambda text: "device" in text)


@case(OUTAGE)
def status_names_the_leader(trial):
    status_while_devices_hang(trial, trial.leader, trial.other, lambda text: trial.leader.address in text)


@case(OUTAGE)
def status_names_the_member(trial):
    status_while_devices_hang(trial, trial.member, trial.other, lambda text: trial.member.address in text)
