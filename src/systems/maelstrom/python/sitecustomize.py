"""Preloaded into every Python node to give it virtual time and seeded randomness, so that runs are
reproducible. This is the Python counterpart of clock.cjs.

A timed wait blocks on a lock or a file descriptor instead, until a command from linlab releases it.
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
    EPOCH_SECONDS = 1577836800.0
    # Shorter waits are rounded up, so that polling does not dominate the run. Waits may always end late.
    WAIT_MS_MIN = 10.0

    # Maps the id of each original to its replacement, to patch references that were imported by name.
    replaced = {}

    def replace(module, **names):
        for name, value in names.items():
            # Like the built-in that it replaces, a function must not bind when it is a class attribute.
            if not isinstance(value, type):
                value = value.__call__
            replaced[id(getattr(module, name))] = value
            setattr(module, name, value)

    # The most recent clock reading, in milliseconds.
    last_read_ms = 0.0

    def read(at):
        return struct.unpack("=d", os.pread(clock, 8, at))[0]

    def now_ms():
        return read(0)

    # Each alarm is a tuple of deadline, creation order, callback and rounded deadline.
    guard = _thread.allocate_lock()
    alarms = []
    count = 0

    def publish_next_deadline():
        # linlab uses the exact deadline only just after it has delivered a message.
        never = float("inf")
        os.pwrite(clock, struct.pack("=d", min((alarm[3] for alarm in alarms), default=never)), 16)
        os.pwrite(clock, struct.pack("=d", alarms[0][0] if alarms else never), 32)

    def set_alarm(seconds, fire):
        nonlocal count
        with guard:
            count += 1
            # Start from the last reading, so that the clock shows the full duration when the alarm fires.
            from_ms = max(now_ms(), last_read_ms)
            due_ms = math.ceil(from_ms + seconds * 1000)
            alarm = (due_ms, count, fire, max(due_ms, math.ceil(from_ms + WAIT_MS_MIN)))
            alarms.append(alarm)
            alarms.sort(key=lambda item: item[:2])
            publish_next_deadline()
        return alarm

    def cancel_alarm(alarm):
        with guard:
            if alarm in alarms:
                alarms.remove(alarm)
                publish_next_deadline()

    def serve():
        """Handles commands from linlab. Each wake command fires at most one due alarm."""
        while True:
            command = os.read(3, 1)
            if command == b"s":
                reseed()
            elif command == b".":
                with guard:
                    is_due = bool(alarms) and alarms[0][0] <= now_ms()
                    fire = alarms.pop(0)[2] if is_due else None
                    publish_next_deadline()
                if fire is not None:
                    fire()
            elif command == b"a":
                # Reloading would be no faster than starting a new process.
                os._exit(0)
            else:
                return

    # A busy loop on the clock or on files would stall virtual time, so it sleeps after this many reads.
    READS_MAX = 100
    read_count = 0
    read_at_ms = 0.0
    # Each read advances the clock slightly, so that time-based IDs are unique. A small per-node offset
    # keeps two nodes from reading exactly the same time.
    READ_TICK_MS = 0.001
    node_offset_ms = 0.0

    def reseed():
        nonlocal node_offset_ms
        seed = read(8)
        node_offset_ms = seed % 1000 * 1e-6
        random.seed(seed)

    def read_clock():
        nonlocal read_count, read_at_ms, last_read_ms
        now = now_ms()
        if now != read_at_ms:
            read_at_ms, read_count = now, 0
        read_count += 1
        if read_count > READS_MAX:
            sleep(WAIT_MS_MIN / 1000)
            read_at_ms, read_count = now_ms(), 1
        last_read_ms = read_at_ms + read_count * READ_TICK_MS + node_offset_ms
        return last_read_ms

    # Clocks.
    def seconds():
        return read_clock() / 1000

    def nanoseconds():
        return round(read_clock() * 1e6)

    def sleep(duration):
        if duration < 0:
            raise ValueError("sleep length must be non-negative")
        if duration == 0:
            read_clock()
            return
        waiter = allocate()
        waiter.acquire()
        set_alarm(duration, waiter.release)
        waiter.acquire()

    replace(
        time,
        time=lambda: EPOCH_SECONDS + seconds(),
        time_ns=lambda: int(EPOCH_SECONDS * 1e9) + nanoseconds(),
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
        return lambda timestamp=None: real(now() if timestamp is None else timestamp)

    real_strftime = time.strftime
    replace(
        time,
        clock_gettime=by_clock_id(time.clock_gettime, time.time, seconds),
        clock_gettime_ns=by_clock_id(time.clock_gettime_ns, time.time_ns, nanoseconds),
        gmtime=default_to(time.time, time.gmtime),
        localtime=default_to(time.time, time.localtime),
        ctime=default_to(time.time, time.ctime),
        asctime=default_to(lambda: time.localtime(), time.asctime),
        strftime=lambda pattern, timestamp=None: real_strftime(pattern, timestamp or time.localtime()),
    )

    # Locks with virtual timeouts. Conditions, events, timers and queues are built on these locks.
    allocate = _thread.allocate_lock

    class Lock:
        def __init__(self):
            self._lock = allocate()
            self._waiters = []

        def acquire(self, blocking=True, timeout=-1):
            if self._lock.acquire(False):
                return True
            if not blocking or timeout == 0:
                return False
            waiter = allocate()
            waiter.acquire()
            with guard:
                # The lock may have been released since the first attempt.
                if self._lock.acquire(False):
                    return True
                self._waiters.append(waiter)
            if timeout < 0:
                waiter.acquire()
                return True
            timed_out = []

            def fire():
                with guard:
                    if waiter not in self._waiters:
                        return
                    self._waiters.remove(waiter)
                    timed_out.append(True)
                waiter.release()

            alarm = set_alarm(timeout, fire)
            waiter.acquire()
            cancel_alarm(alarm)
            return not timed_out

        def release(self):
            with guard:
                if not self._lock.locked():
                    raise RuntimeError("release unlocked lock")
                # Hand the lock directly to the next waiter.
                if self._waiters:
                    self._waiters.pop(0).release()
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

    # I/O timeouts use an extra pipe that becomes readable when the timeout expires.
    class WakeupPipe:
        def __init__(self):
            self.reads, self.writes = os.pipe()

        def fire(self):
            os.write(self.writes, b".")

        def wait(self, duration, wait):
            """Calls the blocking function `wait` and wakes it after `duration` virtual seconds."""
            alarm = set_alarm(duration, self.fire)
            try:
                return wait()
            finally:
                cancel_alarm(alarm)
                if real_select([self.reads], [], [], 0)[0]:
                    os.read(self.reads, 1)

    real_select = select.select
    idle_wakeups = []

    def virtual_select(reads, writes, errors, timeout=None):
        if timeout is None or timeout <= 0:
            ready = real_select(reads, writes, errors, timeout)
            if timeout is not None and not any(ready):
                read_clock()
            return ready
        wakeup = idle_wakeups.pop() if idle_wakeups else WakeupPipe()
        read_fds = [*reads, wakeup.reads]
        ready = wakeup.wait(timeout, lambda: real_select(read_fds, writes, errors))
        idle_wakeups.append(wakeup)
        return [item for item in ready[0] if item is not wakeup.reads], ready[1], ready[2]

    def poller(real, per_second, event):
        """Wraps the poller `real` to use virtual time. Its timeout unit is 1 / `per_second` seconds."""

        class Poller:
            def __init__(self, *args, **kwargs):
                self._real = real(*args, **kwargs)
                self._wakeup = None

            def __getattr__(self, name):
                return getattr(self._real, name)

            def __enter__(self):
                return self

            def __exit__(self, *_):
                self._real.close()

            def poll(self, timeout=None, maxevents=None):
                limit_args = [] if maxevents is None else [maxevents]
                if timeout is None or timeout <= 0:
                    ready = self._real.poll(timeout, *limit_args)
                    if timeout == 0 and not ready:
                        read_clock()
                    return ready
                if self._wakeup is None:
                    self._wakeup = WakeupPipe()
                    self._real.register(self._wakeup.reads, event)
                wakeup = self._wakeup
                # Request one extra event, because the event of the wakeup pipe is filtered out.
                limit_args = [count + 1 if count > 0 else count for count in limit_args]
                ready = wakeup.wait(timeout / per_second, lambda: self._real.poll(None, *limit_args))
                return [item for item in ready if item[0] != wakeup.reads]

        return Poller

    replace(select, select=virtual_select)
    if hasattr(select, "poll"):
        replace(select, poll=poller(select.poll, 1000, select.POLLIN))
    if hasattr(select, "epoll"):
        replace(select, epoll=poller(select.epoll, 1, select.EPOLLIN))

    # A buffer that holds two messages hides the second one from `select`. Messages arrive in bursts
    # under virtual time, so each read of stdin takes at most one line.
    import _socket
    import io

    class LineReader(io.RawIOBase):
        def __init__(self):
            self._socket = _socket.socket(fileno=os.dup(0))

        def fileno(self):
            return 0

        def readable(self):
            return True

        def readinto(self, buffer):
            try:
                available = self._socket.recv(len(buffer), _socket.MSG_PEEK)
            except BlockingIOError:
                return None
            return self._socket.recv_into(buffer, available.find(b"\n") + 1 or len(available))

    try:
        reader = io.BufferedReader(LineReader())
        sys.stdin = io.TextIOWrapper(reader, sys.stdin.encoding, sys.stdin.errors)
    except OSError:
        # A wrapper script replaced linlab's socket with a pipe.
        pass

    # Seeded randomness.
    import random

    def urandom(size):
        return bytes(random.getrandbits(8) for _ in range(size))

    replace(os, urandom=urandom)

    reseed()

    # Dates.
    import datetime

    Real = datetime.datetime

    class DatetimeMeta(type):
        def __instancecheck__(cls, item):
            return isinstance(item, Real)

    class Virtual(Real, metaclass=DatetimeMeta):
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
        # The import machinery must keep using native locks.
        if module is _thread:
            continue
        for name, value in list(getattr(module, "__dict__", {}).items()):
            if id(value) in replaced:
                setattr(module, name, replaced[id(value)])

    _thread.start_new_thread(serve, ())
    os.pwrite(clock, struct.pack("=d", float("inf")), 16)


# Child processes of the node must not use the virtual clock.
clock_path = os.environ.pop("LINLAB_CLOCK", None)
if clock_path is not None:
    install(clock_path)

# Load the system's own sitecustomize module, which this file shadows.
here = os.path.dirname(os.path.abspath(__file__))
sys.path[:] = [path for path in sys.path if os.path.abspath(path or ".") != here]
this_module = sys.modules.pop("sitecustomize", None)
try:
    import sitecustomize  # noqa: F401
except ImportError:
    pass
sys.modules.setdefault("sitecustomize", this_module)
