<?php
// Reads the variables that the public image documents.
$names = ['DB_HOST', 'DB_NAME', 'DB_USER', 'DB_PASSWORD'];
foreach (['AUTH', 'SECURE_AUTH', 'LOGGED_IN', 'NONCE'] as $purpose) {
    array_push($names, "{$purpose}_KEY", "{$purpose}_SALT");
}
foreach ($names as $name) {
    define($name, (string) getenv("WORDPRESS_$name"));
}
define('DB_CHARSET', 'utf8mb4');
$table_prefix = 'wp_';
if (($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '') === 'https') {
    $_SERVER['HTTPS'] = 'on';
}
eval((string) getenv('WORDPRESS_CONFIG_EXTRA'));
require_once __DIR__ . '/wp-settings.php';
