<script setup lang="ts">
import { useProgress } from './progress.ts';

defineProps<{ item: string }>();
const { isTicked, toggleTick } = useProgress();
</script>

<template>
  <input type="checkbox" :checked="isTicked(item)" @change="toggleTick(item)" />
</template>
