/** Types that the packages of this module share. Not API. */
@NullMarked
package io.quorate.etcd.internal;

import org.jspecify.annotations.NullMarked;
