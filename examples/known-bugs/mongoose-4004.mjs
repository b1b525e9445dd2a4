// save() must not overwrite a concurrent change. The fix turns on optimisticConcurrency.

import { race } from 'linlab/porcupine/race';
import mongoose from 'mongoose';

await mongoose.connect(process.env.SERVICE);
const optimisticConcurrency = Boolean(process.env.FIXED);
const Post = mongoose.model(
  'Post',
  new mongoose.Schema({ likes: Number }, { optimisticConcurrency }),
);

async function like() {
  const post = await Post.findOne();
  post.likes += 1;
  return (await post.save()).likes;
}

await race({
  services: [process.env.SERVICE],
  reset: () => Post.deleteMany().then(() => Post.create({ likes: 0 })),
  object: () => ({ like }),
  calls: { like: [] },
  mayRefuse: (outcome) => /VersionError/.test(outcome),
});
await mongoose.disconnect();
