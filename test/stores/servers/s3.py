"""Reads an S3 bucket with the client of AWS."""
import boto3
from containers import CERTIFICATE
from servers import BUCKET


class S3:
    type, role = 's3', None

    def create_bucket(self, port, key, secret):
        self.client = boto3.client('s3', 'us-east-1', endpoint_url='https://127.0.0.1:%d' % port,
                                   verify=str(CERTIFICATE), aws_access_key_id=key, aws_secret_access_key=secret)
        self.client.create_bucket(Bucket=BUCKET)

    def keys(self, prefix):
        pages = self.client.get_paginator('list_objects_v2').paginate(Bucket=BUCKET, Prefix=prefix)
        return [entry['Key'] for page in pages for entry in page.get('Contents', [])]

    def read(self, key):
        return self.client.get_object(Bucket=BUCKET, Key=key)['Body'].read()
