#!/usr/bin/env node
import { launch } from './launch.js';

await launch('checker/src/cli/porcupine-ts.ts');
