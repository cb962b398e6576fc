# SPDX-License-Identifier: Apache-2.0
"""A Maelstrom node that waits in all ways at once, and prints how long each took by its own clock.

usage: waiting_node.py SECONDS [HABIT]
It answers reads when all waits are over. A habit is a function below, which it calls instead.
"""
import ctypes
import fcntl
import json
import os
import random
import select
import signal
import socket
import struct
import subprocess
import sys
import threading
import time

SECONDS = int(sys.argv[1])
LIBC = ctypes.CDLL(None)
FIRST_OFFSET = time.time() - time.monotonic()


def say(name, value):
    os.write(2, f"{name}: {value}\n".encode())


def silent_pipe():
    return os.pipe()[0]


def poll():
    polled = select.poll()
    polled.register(silent_pipe())
    assert polled.poll(SECONDS * 1000) == []


def epoll():
    polled = select.epoll()
    polled.register(silent_pipe())
    assert polled.poll(SECONDS) == []


def timerfd():
    timer = LIBC.timerfd_create(time.CLOCK_MONOTONIC, 0)
    assert LIBC.timerfd_settime(timer, 0, struct.pack("4q", 0, 0, SECONDS, 0), None) == 0
    assert os.read(timer, 8) == struct.pack("Q", 1)


def until_a_date():
    date = struct.pack("2q", int(time.time()) + SECONDS + 1, 0)
    assert LIBC.clock_nanosleep(time.CLOCK_REALTIME, 1, date, None) == 0


def await_alarm_in_a_child(arm):
    child = os.fork()
    if child == 0:
        # Python would not run its own handler for a signal that comes just before the sleep.
        LIBC.signal(signal.SIGALRM, LIBC._exit)
        arm()
        time.sleep(2 * SECONDS)
        os._exit(1)
    assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == signal.SIGALRM


def posix_timer():
    timer = ctypes.c_void_p()
    assert LIBC.timer_create(time.CLOCK_MONOTONIC, None, ctypes.byref(timer)) == 0
    assert LIBC.timer_settime(timer, 0, struct.pack("4q", 0, 0, SECONDS, 0), None) == 0


WAITS = {
    "timer": lambda: await_alarm_in_a_child(posix_timer),
    "sleep": lambda: time.sleep(SECONDS),
    "futex": lambda: threading.Event().wait(SECONDS),
    "select": lambda: select.select([silent_pipe()], [], [], SECONDS),
    "poll": poll,
    "epoll": epoll,
    "timerfd": timerfd,
    "date": until_a_date,
    "sigtimedwait": lambda: signal.sigtimedwait([signal.SIGUSR2], SECONDS),
    "alarm": lambda: await_alarm_in_a_child(lambda: signal.alarm(SECONDS)),
    "shell": lambda: subprocess.run(["sh", "-c", f"sleep {SECONDS} & wait"], check=True),
}


def timed(name, wait):
    began = time.monotonic()
    wait()
    say(name, f"{time.monotonic() - began:.3f}")


def wait_in_all_ways():
    threads = [threading.Thread(target=timed, args=wait) for wait in WAITS.items()]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


def signalfd(number):
    return LIBC.signalfd(-1, struct.pack("16Q", 1 << number - 1, *[0] * 15), 0)


def poll_for_a_signal():
    polled = select.epoll()
    polled.register(signalfd(signal.SIGUSR1))
    threading.Timer(0.1, os.kill, [os.getpid(), signal.SIGUSR1]).start()
    say("events", len(polled.poll(SECONDS)))


def block_on_streams():
    """Each of these would block in the kernel until another thread or process acts."""
    data = os.urandom(1 << 20)
    assert subprocess.run(["cat"], input=data, capture_output=True).stdout == data

    listener = socket.create_server(("127.0.0.1", 0))
    threading.Thread(
        target=lambda: socket.create_connection(listener.getsockname()).sendall(data)).start()
    connection, peer = listener.accept()
    assert connection.makefile("rb").read() == data
    say("ports", (listener.getsockname()[1], peer[1]))

    one, _other = socket.socketpair()
    one.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("2q", SECONDS, 0))
    timed("receive", lambda: LIBC.recv(one.fileno(), data, 1, 0))

    for _ in range(200):  # the socket polls as full long before it is
        one.send(b"x")

    timer = LIBC.timerfd_create(time.CLOCK_MONOTONIC, 0)
    LIBC.timerfd_settime(timer, 0, struct.pack("4q", 1, 0, 1, 0), None)
    time.sleep(5.5)
    assert os.read(timer, 8) == struct.pack("Q", 5)

    with open("lock", "w") as first, open("lock", "w") as second:
        fcntl.flock(first, fcntl.LOCK_EX)
        threading.Timer(SECONDS, first.close).start()
        timed("flock", lambda: fcntl.flock(second, fcntl.LOCK_EX))

    signals = signalfd(signal.SIGUSR1)
    signalfd(signal.SIGUSR2)
    threading.Timer(SECONDS, os.kill, [os.getpid(), signal.SIGUSR1]).start()
    timed("signalfd", lambda: os.read(signals, 128))

    sleeper = subprocess.Popen(["sleep", "infinity"])
    threading.Timer(SECONDS, sleeper.terminate).start()
    timed("terminate", sleeper.wait)


def signal_another_thread():
    """SIGCHLD goes to the thread that has forked. The first one, in its read, gets no error."""
    for _ in range(20):
        subprocess.run(["true"], check=True)
    # These children end while their parent is about to fork.
    subprocess.run(["sh", "-c", "for n in $(seq 30); do : & done; wait"], check=True)


def draw_from_random_device():
    """std::random_device, from a library that comes through dlopen."""
    library = ctypes.CDLL("libstdc++.so.6")
    device = ctypes.create_string_buffer(1 << 13)
    token = ctypes.create_string_buffer(32)  # a short std::string
    token.raw = struct.pack("2Q16s", ctypes.addressof(token) + 16, 7, b"default")
    library._ZNSt13random_device7_M_initERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE(
        device, token)
    return library._ZNSt13random_device9_M_getvalEv(device)


def show_surroundings():
    with open("/dev/urandom", "rb") as device, open("/proc/self/stat") as stat:
        say("random", (random.random(), hash("text"), device.read(8).hex()))
        say("device", draw_from_random_device())
        say("process", (os.getpid(), id(object()), os.getcwd(), stat.read()))
    say("machine", (time.time(), os.getloadavg(), os.sched_getaffinity(0), os.times()))
    order = []
    threads = [threading.Thread(target=lambda n=n: [order.append(n) or os.sched_yield()
                                                    for _ in range(5)]) for n in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    say("order", order)


def watch_the_clock():
    end = time.monotonic() + 0.01
    while time.monotonic() < end:
        pass


def wait_for_a_requeue():
    futex, wait_requeue_pi = {"x86_64": 202, "aarch64": 98}[os.uname().machine], 11
    words = (ctypes.c_int(), ctypes.c_int())
    LIBC.syscall(futex, ctypes.byref(words[0]), wait_requeue_pi, 0, None, ctypes.byref(words[1]), 0)


def await_jump():
    """Waits until the wall clock has gone back by about SECONDS."""
    while SECONDS and time.time() - time.monotonic() > FIRST_OFFSET - SECONDS / 2:
        time.sleep(0.01)


def run_program():
    await_jump()
    say("status", subprocess.call(sys.argv[3:], stdin=subprocess.DEVNULL, stdout=sys.stderr))


def show_the_date():
    await_jump()
    say("back", round(FIRST_OFFSET - time.time() + time.monotonic()))


def main():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    signal.signal(signal.SIGCHLD, lambda *_: None)
    work = threading.Thread(target=globals()[(sys.argv[2:] or ["wait_in_all_ways"])[0]],
                            daemon=True)
    for line in sys.stdin:
        message = json.loads(line)
        asked = message["body"]
        if asked["type"] == "init":
            work.start()
        body = {"type": asked["type"] + "_ok", "value": 1, "in_reply_to": asked["msg_id"]}
        if asked["type"] != "init" and work.is_alive():
            body.update(type="error", code=11)
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}),
              flush=True)


if __name__ == "__main__":
    main()
