# Runs a soak as an Indexed Job. It needs the image of squall's Containerfile, and a claim named
# squall-runs that many pods can write to. Afterwards run `squall merge` on that volume.
apiVersion: batch/v1
kind: Job
metadata: {name: squall-soak}
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: soak
          image: squall
          imagePullPolicy: IfNotPresent
          env:
            - {name: SHARDS, value: "4"}  # equal to completions
            - {name: SEEDS, value: "100000"}
            - {name: OUT, value: /runs}
          # The exit codes 1 and 2 are verdicts, which a restart would only repeat.
          command:
            - sh
            - -c
            - >
              squall soak --simulate --seeds $SEEDS --shard $((JOB_COMPLETION_INDEX + 1))/$SHARDS
              --jobs 1 --resume --keep-going --out $OUT || test $? -le 2
          resources: {requests: {cpu: 1, memory: 1Gi}}
          volumeMounts: [{name: runs, mountPath: /runs}]
      volumes: [{name: runs, persistentVolumeClaim: {claimName: squall-runs}}]
