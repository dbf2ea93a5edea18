/// The store on S3 and compatible services, with the AWS SDK. The only package that uses the SDK; `SdkLoader`
/// loads both at the first request. Runs on the threads of `ThreadedStore`. Read [S3Store] first.
@NullMarked
package io.millrace.store.s3;

import org.jspecify.annotations.NullMarked;
