"""job_array.py DIRECTORY COUNT: so many jobs on one processor each read a file of their own, and say how that went."""
import collections
import os
import resource
import sys
import threading

directory, count = sys.argv[1], int(sys.argv[2])
results: list[str] = []


def job(number: int) -> None:
    try:
        with open(f"{directory}/{number}") as file:
            results.append("right" if file.readlines() == [f"line of {number}\n"] else "wrong")
    except OSError as error:
        results.append(str(error.strerror))


os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
# Else each of thousands of threads that want the interpreter would wake up 200 times a second.
sys.setswitchinterval(5)
threading.stack_size(256 << 10)
jobs = [threading.Thread(target=job, args=(number,)) for number in range(count)]
for started in jobs:
    started.start()
for started in jobs:
    started.join()
print(dict(collections.Counter(results)))
