"""Loaded by every node that is a program for Python, before the program: gives it the lab's time in place of the
machine's, and chance that is the same whenever a run is repeated, as clock.cjs does for Node.js.

Whoever waits for a time waits for a lock or a file descriptor instead, and the lab's word releases it.
"""

import os
import sys


def install(path):
    import _thread
    import math
    import select
    import struct
    import time

    clock = os.open(path, os.O_RDWR)
    os.pwrite(clock, struct.pack("=d", os.getpid()), 24)
    BEGUN = 1577836800.0
    # Who looks again and again would be all that the lab does. No program is promised to be woken sooner.
    LEAST_MS = 10.0

    # What stands for what, also where somebody has imported that by name.
    replaced = {}

    def replace(module, **names):
        for name, value in names.items():
            # Like the built-in that it replaces, a function must not bind when it is a class attribute.
            if not isinstance(value, type):
                value = value.__call__
            replaced[id(getattr(module, name))] = value
            setattr(module, name, value)

    # What a clock has shown last.
    shown = 0.0

    def read(at):
        return struct.unpack("=d", os.pread(clock, 8, at))[0]

    def now_ms():
        return read(0)

    # Alarms: when, in which order they were set, and what to call.
    guard = _thread.allocate_lock()
    alarms = []
    count = 0

    def tell():
        due = alarms[0][0] if alarms else float("inf")
        os.pwrite(clock, struct.pack("=d", due), 16)

    def after(seconds, ring):
        nonlocal count
        with guard:
            count += 1
            # Whoever looks at a clock when it rings sees that the time has come.
            from_ms = max(now_ms(), shown)
            alarm = (math.ceil(from_ms + max(seconds * 1000, LEAST_MS)), count, ring)
            alarms.append(alarm)
            alarms.sort(key=lambda one: one[:2])
            tell()
        return alarm

    def forget(alarm):
        with guard:
            if alarm in alarms:
                alarms.remove(alarm)
                tell()

    def serve():
        """Hears the lab. Of several alarms that are due one rings at a time: the lab comes back for the next."""
        while True:
            said = os.read(3, 1)
            if said == b"s":
                take_seed()
            elif said == b".":
                with guard:
                    is_due = bool(alarms) and alarms[0][0] <= now_ms()
                    ring = alarms.pop(0)[2] if is_due else None
                    tell()
                if ring is not None:
                    ring()
            elif said == b"a":
                # It would begin again no sooner than another process does.
                os._exit(0)
            else:
                return

    # Who does nothing but look at the clock, or at files that are not ready, would never let time pass.
    LOOKS_MAX = 100
    looks = 0
    looked_at = 0.0
    # Each look moves the clock a little, so that an id made of the time is not given twice; and those of two nodes
    # never agree to the last digit.
    LOOK_MS = 0.001
    own_ms = 0.0

    def take_seed():
        nonlocal own_ms
        seed = read(8)
        own_ms = seed % 1000 * 1e-6
        random.seed(seed)

    def look():
        nonlocal looks, looked_at, shown
        now = now_ms()
        if now != looked_at:
            looked_at, looks = now, 0
        looks += 1
        if looks > LOOKS_MAX:
            sleep(LEAST_MS / 1000)
            looked_at, looks = now_ms(), 1
        shown = looked_at + looks * LOOK_MS + own_ms
        return shown

    # Clocks.
    def seconds():
        return look() / 1000

    def nanoseconds():
        return round(look() * 1e6)

    def sleep(duration):
        if duration < 0:
            raise ValueError("sleep length must be non-negative")
        if duration == 0:
            look()
            return
        gate = allocate()
        gate.acquire()
        after(duration, gate.release)
        gate.acquire()

    replace(
        time,
        time=lambda: BEGUN + seconds(),
        time_ns=lambda: int(BEGUN * 1e9) + nanoseconds(),
        monotonic=seconds,
        monotonic_ns=nanoseconds,
        perf_counter=seconds,
        perf_counter_ns=nanoseconds,
        sleep=sleep,
    )

    def by_clock_id(real, wall, monotonic):
        clocks = {time.CLOCK_REALTIME: wall, time.CLOCK_MONOTONIC: monotonic}
        return lambda clock_id: clocks[clock_id]() if clock_id in clocks else real(clock_id)

    def default_to(now, real):
        return lambda moment=None: real(now() if moment is None else moment)

    real_strftime = time.strftime
    replace(
        time,
        clock_gettime=by_clock_id(time.clock_gettime, time.time, seconds),
        clock_gettime_ns=by_clock_id(time.clock_gettime_ns, time.time_ns, nanoseconds),
        gmtime=default_to(time.time, time.gmtime),
        localtime=default_to(time.time, time.localtime),
        ctime=default_to(time.time, time.ctime),
        asctime=default_to(lambda: time.localtime(), time.asctime),
        strftime=lambda pattern, moment=None: real_strftime(pattern, moment or time.localtime()),
    )

    # Locks with a time limit, and with them conditions, events, timers and queues.
    allocate = _thread.allocate_lock

    class Lock:
        def __init__(self):
            self._lock = allocate()
            self._gates = []

        def acquire(self, blocking=True, timeout=-1):
            if self._lock.acquire(False):
                return True
            if not blocking or timeout == 0:
                return False
            gate = allocate()
            gate.acquire()
            with guard:
                # It may have been released just now.
                if self._lock.acquire(False):
                    return True
                self._gates.append(gate)
            if timeout < 0:
                gate.acquire()
                return True
            late = []

            def ring():
                with guard:
                    if gate not in self._gates:
                        return
                    self._gates.remove(gate)
                    late.append(True)
                gate.release()

            alarm = after(timeout, ring)
            gate.acquire()
            forget(alarm)
            return not late

        def release(self):
            with guard:
                if not self._lock.locked():
                    raise RuntimeError("release unlocked lock")
                # It goes from hand to hand.
                if self._gates:
                    self._gates.pop(0).release()
                else:
                    self._lock.release()

        def locked(self):
            return self._lock.locked()

        def _at_fork_reinit(self):
            self.__init__()

        def __enter__(self):
            return self.acquire()

        def __exit__(self, *_):
            self.release()

    import queue
    import threading

    replace(threading, _allocate_lock=Lock, Lock=Lock)
    # The C implementations of RLock and SimpleQueue wait in real time.
    threading._CRLock = None
    replace(queue, SimpleQueue=queue._PySimpleQueue)

    # Waiting for files: one more of them is readable when the time has come.
    class Bell:
        def __init__(self):
            self.reads, self.writes = os.pipe()

        def ring(self):
            os.write(self.writes, b".")

        def wait(self, duration, wait):
            """Calls `wait` until something is ready, or for so long."""
            alarm = after(duration, self.ring)
            try:
                return wait()
            finally:
                forget(alarm)
                if real_select([self.reads], [], [], 0)[0]:
                    os.read(self.reads, 1)

    real_select = select.select
    bells = []

    def virtual_select(reads, writes, errors, timeout=None):
        if timeout is None or timeout <= 0:
            ready = real_select(reads, writes, errors, timeout)
            if timeout is not None and not any(ready):
                look()
            return ready
        bell = bells.pop() if bells else Bell()
        waited = [*reads, bell.reads]
        ready = bell.wait(timeout, lambda: real_select(waited, writes, errors))
        bells.append(bell)
        return [one for one in ready[0] if one is not bell.reads], ready[1], ready[2]

    def poller(real, per_second, event):
        """`real` with the lab's time; it counts time in so many parts of a second."""

        class Poller:
            def __init__(self, *given, **named):
                self._real = real(*given, **named)
                self._bell = None

            def __getattr__(self, name):
                return getattr(self._real, name)

            def __enter__(self):
                return self

            def __exit__(self, *_):
                self._real.close()

            def poll(self, timeout=None, maxevents=None):
                most = [] if maxevents is None else [maxevents]
                if timeout is None or timeout <= 0:
                    ready = self._real.poll(timeout, *most)
                    if timeout == 0 and not ready:
                        look()
                    return ready
                if self._bell is None:
                    self._bell = Bell()
                    self._real.register(self._bell.reads, event)
                bell = self._bell
                # One more than asked for: the bell is not what anybody waits for.
                most = [count + 1 if count > 0 else count for count in most]
                ready = bell.wait(timeout / per_second, lambda: self._real.poll(None, *most))
                return [one for one in ready if one[0] != bell.reads]

        return Poller

    replace(select, select=virtual_select)
    if hasattr(select, "poll"):
        replace(select, poll=poller(select.poll, 1000, select.POLLIN))
    if hasattr(select, "epoll"):
        replace(select, epoll=poller(select.epoll, 1, select.EPOLLIN))

    # Chance.
    import random

    def urandom(size):
        return bytes(random.getrandbits(8) for _ in range(size))

    replace(os, urandom=urandom)

    take_seed()

    # Dates.
    import datetime

    Real = datetime.datetime

    class Kind(type):
        def __instancecheck__(cls, one):
            return isinstance(one, Real)

    class Virtual(Real, metaclass=Kind):
        @classmethod
        def now(cls, tz=None):
            return cls.fromtimestamp(time.time(), tz)

        @classmethod
        def utcnow(cls):
            return cls.now(datetime.timezone.utc).replace(tzinfo=None)

        @classmethod
        def today(cls):
            return cls.now()

    Virtual.__name__ = Virtual.__qualname__ = Virtual.__module__ = "datetime"
    replace(datetime, datetime=Virtual)

    for module in list(sys.modules.values()):
        # Imports go on with the locks that they know.
        if module is _thread:
            continue
        for name, value in list(getattr(module, "__dict__", {}).items()):
            if id(value) in replaced:
                setattr(module, name, replaced[id(value)])

    _thread.start_new_thread(serve, ())
    os.pwrite(clock, struct.pack("=d", float("inf")), 16)


# What the node starts itself has no part in this.
given = os.environ.pop("LINLAB_CLOCK", None)
if given is not None:
    install(given)

# This machine's own file of this name comes next.
here = os.path.dirname(os.path.abspath(__file__))
sys.path[:] = [path for path in sys.path if os.path.abspath(path or ".") != here]
me = sys.modules.pop("sitecustomize", None)
try:
    import sitecustomize  # noqa: F401
except ImportError:
    pass
sys.modules.setdefault("sitecustomize", me)
