/** Tests idempotency keys with JPA entities, and stored values across deployments. */
@NullMarked
package dev.concordat.verification.keys;

import org.jspecify.annotations.NullMarked;
