"""RabbitMQ's password hash: four bytes of salt, and the SHA-256 of salt and password. Sending the hash keeps the password out of logs."""
import base64
import hashlib
import os

SALT = 4


def password_hash(password, salt=None):
    salt = os.urandom(SALT) if salt is None else salt
    return base64.b64encode(salt + hashlib.sha256(salt + password.encode()).digest()).decode()


def matches(password, stored):
    try:
        salt = base64.b64decode(stored)[:SALT]
    except ValueError:
        return False
    return password_hash(password, salt) == stored
