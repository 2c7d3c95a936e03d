#!/bin/sh
#SBATCH --job-name=glasslog
#SBATCH --array=1-4
#SBATCH --cpus-per-task=1
#SBATCH --output=glasslog-%a.log

# Usage: sbatch campaign.sbatch SEEDS. Each task of the array runs one part.
exec glasslog sim fuzz --seeds "$1" --part "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT" \
    --jobs "$SLURM_CPUS_PER_TASK" --out results
