# Mostly too short for a leader to commit its command, and sometimes long enough.
- choose:
    - {weight: 10, sleep: {min: 0ms, max: 499ms}}
    - {weight: 90, sleep: {min: 0ms, max: 12ms}}
