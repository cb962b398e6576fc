# The clients work for five seconds.
- clients: resume
- sleep: 5s
- clients: pause
