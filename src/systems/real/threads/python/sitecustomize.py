"""Preloaded into real Python servers. On one signal, it prints the stacks of all threads and asyncio tasks.

Until then, it runs no code and starts no thread. `runtimes.ts` sends the signal, and `stacks.ts` reads the output.
"""

import os
import sys

# A real-time signal that neither Python nor common servers use.
DUMP_SIGNAL = 61


def frames_of_thread(frame):
    while frame is not None:
        yield frame
        frame = frame.f_back


def frames_of_task(task):
    """`Task.get_stack` has only the outermost frame of a suspended task."""
    frames = []
    awaited = task.get_coro()
    while awaited is not None:
        kind = next((each for each in ("cr", "gi", "ag") if getattr(awaited, each + "_frame", None)), None)
        if kind is None:
            break
        frames.append(getattr(awaited, kind + "_frame"))
        awaited = getattr(awaited, "gi_yieldfrom" if kind == "gi" else kind + "_await")
    return reversed(frames)


def list_stacks(interrupted):
    import gc
    import threading

    names = {thread.ident: thread.name for thread in threading.enumerate()}
    tops = sys._current_frames()
    tops[threading.get_ident()] = interrupted
    for ident, frame in tops.items():
        yield "Thread %r" % names.get(ident, ident), frames_of_thread(frame)
    asyncio = sys.modules.get("asyncio")
    # `all_tasks` needs an event loop, and each thread may have its own.
    for each in gc.get_objects() if asyncio else ():
        if issubclass(type(each), asyncio.Task) and not each.done():
            yield "Task %r" % each.get_name(), frames_of_task(each)


def print_stacks(_, interrupted):
    lines = ["", "linlab: threads and tasks"]
    try:
        for title, frames in list_stacks(interrupted):
            lines += ["", title + " (most recent call first):"]
            for frame in frames:
                code = frame.f_code
                name = getattr(code, "co_qualname", code.co_name).split("<locals>.")[-1]
                lines.append('  File "%s", line %s in %s' % (code.co_filename, frame.f_lineno, name))
        text = "\n".join(lines + ["", "linlab: end of the dump", ""]).encode("utf-8", "replace")
        while text:
            text = text[os.write(2, text) :]
    except Exception:
        # An exception would be raised in the server's own code.
        pass


try:
    import _signal
    import faulthandler

    _signal.signal(DUMP_SIGNAL, print_stacks)
    # A Python handler needs the main thread. This one also works while that thread is stuck in C code,
    # but it has no tasks and at most 100 threads.
    faulthandler.register(DUMP_SIGNAL, file=2, chain=True)
except Exception:
    # Python 2 and subinterpreters run without the handlers.
    pass

# Load the system's own sitecustomize module, which this file shadows.
here = os.path.dirname(os.path.abspath(__file__))
sys.path[:] = [path for path in sys.path if os.path.abspath(path or ".") != here]
this_module = sys.modules.pop("sitecustomize", None)
try:
    import sitecustomize  # noqa: F401
except ImportError:
    pass
sys.modules.setdefault("sitecustomize", this_module)
